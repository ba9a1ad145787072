import type { ComponentChildren } from "preact";

interface TableProps {
  label: string;
  columns: string[];
  /** The first cell names its row. */
  rows: { id: string; cells: ComponentChildren[] }[];
}

/** On a phone each row becomes a block, with the names of the columns beside its cells. */
export function Table({ label, columns, rows }: TableProps) {
  return (
    <table aria-label={label}>
      <thead>
        <tr>
          {columns.map((column) => (
            <th scope="col" key={column}>
              {column || <span class="unseen">Actions</span>}
            </th>
          ))}
        </tr>
      </thead>
      <tbody>
        {rows.map(({ id, cells: [first, ...others] }) => (
          <tr key={id}>
            <th scope="row">{first}</th>
            {others.map((cell, at) => (
              <td key={at} data-column={columns[at + 1]}>
                {cell}
              </td>
            ))}
          </tr>
        ))}
      </tbody>
    </table>
  );
}
