import { useState } from "preact/hooks";
import { classic } from "./classic";

/** Runs requests for a component, which shows `error` and disables its controls while `busy`. */
export function useAction() {
  const [state, setState] = useState({ busy: false, error: "" });
  const run = async (action: () => Promise<void>) => {
    setState({ busy: true, error: "" });
    const error = await action().then(() => "", classic.explain);
    setState({ busy: false, error });
  };
  return { ...state, run };
}
