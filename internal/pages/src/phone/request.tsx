import { useLayoutEffect, useState } from "preact/hooks";
import { catalogue } from "../shared/catalogue";

const t = catalogue({ loading: "正在查询", retry: "重试" }, { loading: "Loading", retry: "Try again" });

export interface Request<Value> {
  value?: Value;
  error?: Trouble;
  retry(): void;
}

/** Loads a value, anew when an input changes. It retries with backoff unless it was refused, and drops late answers. */
export function useRequest<Value>(load: () => Promise<Value>, ...inputs: unknown[]): Request<Value> {
  const [state, setState] = useState<{ value?: Value; error?: Trouble }>({});
  const [attempt, setAttempt] = useState(0);
  const retry = () => setAttempt((previous) => previous + 1);
  useLayoutEffect(() => {
    let wanted = true;
    let timer = 0;
    load().then(
      (value) => wanted && setState({ value }),
      (error: Trouble) => {
        if (!wanted) return;
        setState({ error });
        if (error.kind !== "refused") timer = setTimeout(retry, (error.wait ?? 0) + backoff(attempt));
      },
    );
    return () => {
      wanted = false;
      clearTimeout(timer);
    };
  }, [attempt, ...inputs]);
  return { ...state, retry };
}

/** Stands in for a value that has not arrived. */
export function Pending({ request }: { request: Request<unknown> }) {
  if (request.value !== undefined) return null;
  if (!request.error)
    return (
      <p class="empty" role="status">
        {t.loading}
      </p>
    );
  return (
    <div class="notice with-button" role="alert">
      <span>{signInForm.why(request.error)}</span>
      <button type="button" onClick={request.retry}>
        {t.retry}
      </button>
    </div>
  );
}
