import type { ComponentChildren } from "preact";

interface Props {
  label: string;
  columns: ComponentChildren[];
  /** The first cell names its row. */
  rows: ComponentChildren[][];
}

const CELL_TEXT_MAX = 200;
export const GRID_COLUMNS_MAX = 100;

export const shortened = (text: string): string =>
  text.length > CELL_TEXT_MAX ? `${text.slice(0, CELL_TEXT_MAX)}…` : text;

/** A table of users' data. It may have any width, so it scrolls sideways, also on a phone. */
export function Grid({ label, columns, rows }: Props) {
  return (
    <div class="grid" role="group" aria-label={label} tabIndex={0}>
      <table>
        <thead>
          <tr>
            {columns.map((column, at) => (
              <th scope="col" key={at}>
                {column === "" ? "(no name)" : column}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {rows.map(([first, ...others], row) => (
            <tr key={row}>
              <th scope="row">{first}</th>
              {others.map((cell, at) => (
                <td key={at}>{cell}</td>
              ))}
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}
