// Gives lab.js, a classic script, the component that confirms a layout.
import { render } from "preact";
import { Layout, type LayoutProps, SavedProfiles } from "./layout";
import { fileForm, needsConfirming } from "./profiles";
import { t } from "./texts";

let shown: LayoutProps | undefined;

function draw() {
  render(
    <div>
      {shown?.survey && <Layout {...shown} />}
      <p class="hint">
        <a href="/upload">{t.withSwabs}</a>
      </p>
      <SavedProfiles />
    </div>,
    $("layout"),
  );
}

/** Without props it removes the last file's questions and answers. */
function show(props?: LayoutProps) {
  shown = props;
  draw();
}

Object.assign(window, { fileLayout: { form: fileForm, show, draw, needsConfirming, confirmFirst: () => t.confirmFirst } });
