import type { ComponentChild } from "preact";

interface TableProps {
  id: string;
  head: string[];
  rows: { key: string | number; cells: ComponentChild[]; tone?: Tone }[];
}

/** A table whose rows stack on a narrow screen. Without rows it is absent. */
export function Table({ id, head, rows }: TableProps) {
  if (!rows.length) return null;
  return (
    <div class="table stack">
      <div class="scroll">
        <table id={id}>
          <thead>
            <tr>
              {head.map((label) => (
                <th key={label} scope="col">
                  {label}
                </th>
              ))}
            </tr>
          </thead>
          <tbody>
            {rows.map(({ key, cells, tone }) => (
              <tr key={key} data-tone={tone || undefined}>
                {head.map((label, i) => (
                  <td key={label} data-label={label}>
                    <div>{cells[i]}</div>
                  </td>
                ))}
              </tr>
            ))}
          </tbody>
        </table>
      </div>
    </div>
  );
}
