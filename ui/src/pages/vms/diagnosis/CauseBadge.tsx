import type { VmLoad } from '../../../../../mgmt/api-types.ts'
import { BAD_FROM, CAUSES } from '../../../../../mgmt/src/monitoring/insights/pressure.rules.ts'
import { Badge } from '../../../ui/Badge.tsx'

/** Why a VM is slow, in a few words; nothing for one that is not. */
export const CauseBadge = ({ load: { cause, pressure } }: { load: VmLoad }) =>
  cause && <Badge tone={pressure >= BAD_FROM ? 'bad' : 'warn'}>{CAUSES[cause]}</Badge>
