import type { GrantScope } from '../../api/access-queries.ts'
import { EffectiveAccessCard } from './EffectiveAccessCard.tsx'
import { GrantsCard } from './GrantsCard.tsx'

/** Who may use a project or a VM. */
export const ScopePermissions = ({ scope }: { scope: GrantScope }) => (
  <div className="flex flex-col gap-4 p-5">
    <GrantsCard scope={scope} />
    <EffectiveAccessCard scope={scope} />
  </div>
)
