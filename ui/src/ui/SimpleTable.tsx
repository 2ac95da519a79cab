import type { ReactNode } from 'react'
import { cx } from '../util/cx.ts'

type Row = { key: string; cells: readonly ReactNode[] }
type Props = { label: string; head: readonly string[]; rows: readonly Row[]; empty: string }

/** Actions stay visible while the table scrolls horizontally. */
const pinned = 'sticky right-0 bg-panel max-sm:px-2'

/** Long names wrap instead of pushing other columns out of view. Only a narrow window scrolls. */
const wrapping = 'max-lg:whitespace-nowrap'

/** A short table inside a card. Use `DataTable` for lists that can grow. */
export function SimpleTable({ label, head, rows, empty }: Props) {
  if (rows.length === 0) return <p className="px-4 py-6 text-center text-ink-3">{empty}</p>
  return (
    // biome-ignore lint/a11y/noNoninteractiveTabindex: what scrolls sideways on a phone must be reachable by keyboard
    <section className="relative overflow-x-auto rounded-b-md" tabIndex={0} aria-label={`${label}, table`}>
      <table className="min-w-full max-lg:w-max">
        <thead>
          <tr>
            {head.map(name => (
              <th
                key={name}
                scope="col"
                className={cx(
                  'h-8 border-b px-4 text-left text-xs font-medium whitespace-nowrap text-ink-3',
                  !name && pinned,
                )}
              >
                {name || <span className="sr-only">Actions</span>}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {rows.map(row => (
            <tr key={row.key} className="border-b last:border-b-0">
              {row.cells.map((cell, index) => (
                <td
                  key={head[index]}
                  className={cx(
                    'h-9 px-4 [&>button]:max-w-none',
                    head[index] ? wrapping : `whitespace-nowrap ${pinned}`,
                  )}
                >
                  {cell}
                </td>
              ))}
            </tr>
          ))}
        </tbody>
      </table>
    </section>
  )
}
