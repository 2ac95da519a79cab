import type { ChannelType } from './channel.schema.ts'

/** A report would open an incident that nothing resolves, and a heartbeat has no content. Shared with the UI. */
export const takesReports = (type: ChannelType): boolean => type !== 'pagerduty' && type !== 'heartbeat'
