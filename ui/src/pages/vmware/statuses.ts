import type { AssessedVm, VmwareFinding, VmwareMappingItem } from '../../../../mgmt/api-types.ts'
import type { Tone } from '../../ui/Badge.tsx'

type Labels<Item extends { status: string }> = Record<Item['status'], { tone: Tone; label: string }>

export const CHECK_STATUS: Labels<VmwareFinding> = {
  passed: { tone: 'ok', label: 'Passed' },
  warning: { tone: 'warn', label: 'Warning' },
  failed: { tone: 'bad', label: 'Failed' },
}

export const VM_STATUS: Labels<AssessedVm> = {
  ready: { tone: 'ok', label: 'Ready' },
  review: { tone: 'warn', label: 'To review' },
  blocked: { tone: 'bad', label: 'Blocked' },
  imported: { tone: 'info', label: 'Has a copy' },
  skipped: { tone: 'neutral', label: 'Skipped' },
}

export const MAPPING_STATUS: Labels<VmwareMappingItem> = {
  mapped: { tone: 'ok', label: 'Mapped' },
  proposed: { tone: 'info', label: 'Not applied' },
  undecided: { tone: 'warn', label: 'Needs a choice' },
  unsupported: { tone: 'neutral', label: 'Not imported' },
}
