import { useData, withBase, type Theme } from "vitepress";
import DefaultTheme from "vitepress/theme";
import { defineComponent, h, onMounted, ref, watch } from "vue";
import "./style.css";

/** Mermaid's text has 16 px. A diagram shrinks to fit its column until that is 11 px, and then scrolls. */
const SMALLEST_SCALE = 11 / 16;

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
    return () => {
      const width = Number(/viewBox="\S+ \S+ (\S+)/.exec(svg.value)?.[1] ?? 0);
      const style = { minWidth: `${String(Math.ceil(width * SMALLEST_SCALE))}px` };
      return h("div", { class: "diagram" }, h("div", { style, innerHTML: svg.value }));
    };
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
  enhanceApp: ({ app }) => void app.component("Mermaid", Mermaid).component("Viewer", Viewer),
} satisfies Theme;
