import { printable } from '../format.ts'

/** The index of a status is the exit code of a monitoring plugin. */
export const STATUSES = ['OK', 'WARNING', 'CRITICAL', 'UNKNOWN'] as const
export type Status = (typeof STATUSES)[number]

export interface Problem {
  status: Exclude<Status, 'OK'>
  text: string
}

export interface Report {
  /** Shown when there is no problem. */
  summary: string
  problems: Problem[]
  metrics: { label: string; value: number; unit?: '%' | 's' }[]
}

const WORST_FIRST: Status[] = ['CRITICAL', 'UNKNOWN', 'WARNING']

export const statusOf = ({ problems }: Report): Status =>
  WORST_FIRST.find(status => problems.some(each => each.status === status)) ?? 'OK'

/** A bar would begin the performance data, Checkmk expands `\n`, and some front ends render HTML. */
const plain = (text: string) => printable(text).replace(/[|\\]/g, '/').replaceAll('<', '(').replaceAll('>', ')')
const labelOf = (text: string) => text.replace(/[^\w.-]/g, '_')

/** The worst problem, followed by a line for each if there are several. */
function linesOf({ summary, problems }: Report): string[] {
  const sorted = WORST_FIRST.flatMap(status => problems.filter(each => each.status === status))
  const headline = sorted[0]?.text ?? summary
  if (sorted.length < 2) return [plain(headline)]
  const details = sorted.map(({ status, text }) => `[${status}] ${text}`)
  return [`${headline} (and ${sorted.length - 1} more)`, ...details].map(plain)
}

export function pluginOutput(report: Report): string {
  const [headline, ...details] = linesOf(report)
  const data = report.metrics.map(({ label, value, unit = '' }) => `${labelOf(label)}=${value}${unit}`).join(' ')
  return [`${statusOf(report)} - ${headline}${data && ` | ${data}`}`, ...details].join('\n')
}

/** The one line of a local check of Checkmk's agent. */
export function checkmkOutput(service: string, report: Report): string {
  const data = report.metrics.map(({ label, value }) => `${labelOf(label)}=${value}`).join('|') || '-'
  const name = plain(service).replace(/["']/g, '')
  return `${STATUSES.indexOf(statusOf(report))} "${name}" ${data} ${linesOf(report).join('\\n')}`
}
