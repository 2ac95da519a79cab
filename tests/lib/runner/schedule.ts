import type { Run } from './run-log.ts'

/** A file of tests, with what the log knows of it. */
export interface Entry {
  file: string
  last: Run | undefined
  /** How long its next run is expected to take. */
  seconds: number
}

/** A run that failed may have ended early, so the last pass counts too. */
function expectedSeconds(runs: readonly Run[], typical: number): number {
  const last = runs.at(-1)
  if (last === undefined) return typical
  if (last.result === 'passed') return last.seconds
  return Math.max(last.seconds, runs.findLast(({ result }) => result === 'passed')?.seconds ?? typical)
}

const urgency = ({ last }: Entry) => (last === undefined ? 0 : last.result === 'passed' ? 2 : 1)

/** The order in which files are due: never run, then not passed, then passed; within each, longest ago first, then shortest. */
export function schedule(
  files: readonly string[],
  runs: readonly Run[],
  typicalSeconds: (file: string) => number,
): Entry[] {
  const entries = files.map(file => {
    const own = runs.filter(run => run.file === file)
    return { file, last: own.at(-1), seconds: expectedSeconds(own, typicalSeconds(file)) }
  })
  return entries.sort(
    (a, b) =>
      urgency(a) - urgency(b) ||
      (a.last?.date ?? '').localeCompare(b.last?.date ?? '') ||
      a.seconds - b.seconds ||
      a.file.localeCompare(b.file),
  )
}

export const minutesOf = (seconds: number) => Math.ceil(seconds / 60)

/** What is due, as a Markdown table. */
export function dueTable(entries: readonly Entry[]): string {
  const rows = entries.map(({ file, last, seconds }) => {
    const state = last === undefined ? 'never run' : `${last.result} on ${last.date.slice(0, 10)} at ${last.commit}`
    return `| ${file} | ${state} | ${last === undefined ? '?' : minutesOf(seconds)} |`
  })
  return ['| tests, most urgent first | last run | minutes |', '|---|---|---|', ...rows].join('\n')
}

const MAX_NAMES = 10

/** The same in three lines at most. */
export function dueLines(entries: readonly Entry[]): string[] {
  const nameOf = ({ file, last }: Entry) => (last === undefined ? file : `${file} (${last.date.slice(0, 10)})`)
  return ['never run', 'failed or incomplete', 'passed, longest ago first'].flatMap((title, rank) => {
    const names = entries.filter(entry => urgency(entry) === rank).map(nameOf)
    const more = names.length > MAX_NAMES ? `, and ${names.length - MAX_NAMES} more` : ''
    return names.length === 0 ? [] : [`${title}: ${names.slice(0, MAX_NAMES).join(', ')}${more}`]
  })
}
