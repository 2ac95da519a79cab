import type { Alert } from '../../../../mgmt/api-types.ts'
import type { Tone } from '../../ui/Badge.tsx'

export const SEVERITIES: Record<Alert['severity'], { tone: Tone; label: string }> = {
  critical: { tone: 'bad', label: 'Critical' },
  warning: { tone: 'warn', label: 'Warning' },
  info: { tone: 'info', label: 'Information' },
}
