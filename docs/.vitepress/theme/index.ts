import { useData, withBase, type Theme } from "vitepress";
import DefaultTheme from "vitepress/theme";
import { defineComponent, h, onMounted, ref, watch } from "vue";
import { data as home } from "./home.data.ts";
import "./style.css";

let diagrams = 0;

const Mermaid = defineComponent({
  props: { source: { type: String, required: true } },
  setup(props) {
    const svg = ref("");
    const { isDark } = useData();
    const draw = async (): Promise<void> => {
      const { default: mermaid } = await import("mermaid");
      mermaid.initialize({ theme: isDark.value ? "dark" : "neutral", sequence: { mirrorActors: false } });
      svg.value = (await mermaid.render(`diagram-${String(diagrams++)}`, decodeURIComponent(props.source))).svg;
    };
    onMounted(() => watch(isDark, draw, { immediate: true }));
    return () => h("div", { class: "diagram", innerHTML: svg.value });
  },
});

const Viewer = defineComponent({
  props: { sample: { type: String, required: true } },
  setup(props) {
    const src = withBase(`/viz/${props.sample}.html`);
    return () => [
      h("p", h("a", { href: src, target: "_blank" }, "Open this view in its own tab")),
      h("iframe", { class: "viewer", src, title: `The rewrite of ${props.sample}`, loading: "lazy" }),
    ];
  },
});

export default {
  extends: DefaultTheme,
  Layout: () =>
    h(DefaultTheme.Layout, null, {
      "home-hero-image": () => h("div", { class: "vp-doc quick-start", innerHTML: home.html }),
    }),
  enhanceApp: ({ app }) => void app.component("Mermaid", Mermaid).component("Viewer", Viewer),
} satisfies Theme;
