import { ArrowRight, Check, Wrench } from 'lucide-react'
import type { ImportReport } from '../../../../../mgmt/api-types.ts'
import { Notice } from '../../../ui/Notice.tsx'

const PARTS = [
  { key: 'actions', title: 'To do', icon: <Wrench aria-hidden className="text-warn" /> },
  { key: 'changed', title: 'Changes', icon: <ArrowRight aria-hidden className="text-info" /> },
  { key: 'kept', title: 'Kept', icon: <Check aria-hidden className="text-ok" /> },
] as const

/** What an import keeps and changes, and what is left to the user. */
export function ImportReportView({ report, isStale }: { report: ImportReport; isStale: boolean }) {
  return (
    <section aria-label="Import report" aria-busy={isStale} className="flex min-w-0 flex-col gap-4">
      {report.problems.map(problem => (
        <Notice key={problem} tone="bad">
          {problem}
        </Notice>
      ))}
      {PARTS.filter(({ key }) => report[key].length > 0).map(({ key, title, icon }) => (
        <div key={key}>
          <h3 className="text-sm font-medium">{title}</h3>
          <ul aria-label={title} className="mt-1 flex flex-col gap-1 text-ink-2">
            {[...new Set(report[key])].map(line => (
              <li key={line} className="flex gap-2 [&>svg]:mt-1 [&>svg]:size-3.5 [&>svg]:shrink-0">
                {icon}
                <span className="min-w-0 break-words">{line}</span>
              </li>
            ))}
          </ul>
        </div>
      ))}
    </section>
  )
}
