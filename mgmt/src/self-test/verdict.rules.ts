import type { SelfTestCheck, SelfTestResult } from './self-test.schema.ts'

export type Verdict = Pick<SelfTestCheck, 'status' | 'message' | 'remedy'>

export const passed = (message: string): Verdict => ({ status: 'passed', message, remedy: null })
export const skipped = (message: string): Verdict => ({ status: 'skipped', message, remedy: null })
export const warning = (message: string, remedy: string): Verdict => ({ status: 'warning', message, remedy })
export const failed = (message: string, remedy: string): Verdict => ({ status: 'failed', message, remedy })

export const STATUS_LABELS = {
  passed: 'Passed',
  warning: 'Warning',
  failed: 'Failed',
  skipped: 'Skipped',
  incomplete: 'Incomplete',
}

export const worstOf = (checks: readonly Verdict[]): SelfTestResult['status'] =>
  (['failed', 'warning'] as const).find(worst => checks.some(({ status }) => status === worst)) ?? 'passed'

/** Such as "20 passed, 1 with a warning, 2 skipped". */
export function tallyOf(checks: readonly Verdict[]): string {
  const counts = Map.groupBy(checks, ({ status }) => status as string)
  return Object.entries({ passed: 'passed', warning: 'with a warning', failed: 'failed', skipped: 'skipped' })
    .flatMap(([status, words]) => (counts.has(status) ? `${counts.get(status)?.length} ${words}` : []))
    .join(', ')
}

export const reasonOf = (error: unknown): string => (error instanceof Error ? error.message : String(error))
