import type { VmwareFinding } from './source.schema.ts'

export const worstOf = (findings: readonly VmwareFinding[]): VmwareFinding['status'] =>
  (['failed', 'warning'] as const).find(status => findings.some(each => each.status === status)) ?? 'passed'

export const failedLogin = (subject: string, message: string): VmwareFinding => ({
  topic: 'connection',
  subject,
  status: 'failed',
  message,
})
