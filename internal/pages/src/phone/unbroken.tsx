const DATE = /((?:\d{4}-)?\d\d-\d\d)/;

/** A text whose dates stay on one line. A browser would break them at a hyphen. */
export const Unbroken = ({ text }: { text: string }) => (
  <>
    {text.split(DATE).map((part) =>
      DATE.test(part) ? (
        <span key={part} class="unbroken">
          {part}
        </span>
      ) : (
        part
      ),
    )}
  </>
);
