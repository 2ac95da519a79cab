import { basename } from 'node:path'
import { stripVTControlCharacters } from 'node:util'
import { type Stage, verdictOf } from './verdict.ts'

const MAX_LINES = 4
const MAX_CHARACTERS = 200

const brief = (message: string): string[] =>
  stripVTControlCharacters(message)
    .split('\n')
    .filter(line => line.trim() !== '' && !line.includes('/node_modules/'))
    .slice(0, MAX_LINES)
    .map(line => `    ${line.slice(0, MAX_CHARACTERS)}`)

export function print(title: string, lines: readonly string[]): void {
  if (lines.length > 0) console.log([`\n${title}`, ...lines].join('\n'))
}

/**
 * Ends a run with the first lines of every error, what was skipped, and "N passed, N failed", because a CI service may keep
 * only the end of a log. Returns whether it has passed.
 */
export function printVerdict(stages: readonly Stage[], unhandled: readonly string[], strict: boolean): boolean {
  for (const { name: stage, report } of stages) {
    for (const { name, message = '', assertionResults } of report?.testResults ?? []) {
      print(`${stage}: ${basename(name)}`, brief(message))
      for (const { fullName, failureMessages = [] } of assertionResults)
        print(`${stage}: ${fullName}`, failureMessages.flatMap(brief))
    }
  }
  const { passed, failed, failures, leftOut } = verdictOf(stages, { strict })
  print('left out, because a tool or a privilege is missing (in CI, these fail):', leftOut)
  print('errors outside of any test:', unhandled.flatMap(brief))
  print('failed:', failures)
  console.log(`\n${passed} passed, ${failed} failed`)
  return failed === 0 && passed > 0
}
