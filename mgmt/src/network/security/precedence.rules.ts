/** Which of the rules that match a packet decides, shared by the switch, the trace and the UI (ADR 70). Pure. */

export const RULE_PRIORITY = { first: 1, default: 100, last: 1000 } as const

interface Ranked {
  readonly action?: 'allow' | 'deny' | undefined
  readonly priority?: number | undefined
}

export const denies = ({ action }: Ranked): boolean => action === 'deny'

/** The highest rank decides: mandatory groups first, then the lowest priority number, then a rule that denies. Below 4,000. */
export function rankOf(rule: Ranked, { mandatory }: { readonly mandatory?: object | undefined }): number {
  const { last } = RULE_PRIORITY
  const place = (mandatory ? last : 0) + last - (rule.priority ?? RULE_PRIORITY.default)
  return 2 * place + Number(denies(rule))
}
