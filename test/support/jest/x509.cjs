globalThis.__requireOutsideSandbox("reflect-metadata");
const x509 = globalThis.__requireOutsideSandbox("@peculiar/x509");

// The library recognises dates by instanceof, and the sandbox has a Date class of its own.
const OuterDate = globalThis.__requireOutsideSandbox("node:vm").runInThisContext("Date");
const withOuterDates = (method) => (options) =>
  x509.X509CertificateGenerator[method]({
    ...options,
    notBefore: new OuterDate(+options.notBefore),
    notAfter: new OuterDate(+options.notAfter),
  });

module.exports = {
  ...x509,
  X509CertificateGenerator: { create: withOuterDates("create"), createSelfSigned: withOuterDates("createSelfSigned") },
};
