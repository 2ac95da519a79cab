import { useState } from 'react'
import type { GrantScope } from '../../api/access-queries.ts'
import { EffectiveAccessCard } from './EffectiveAccessCard.tsx'
import { GrantsCard } from './GrantsCard.tsx'
import { GroupsCard } from './GroupsCard.tsx'
import { RolesCard } from './RolesCard.tsx'
import { ScopeField } from './ScopeField.tsx'

export function PermissionsTab() {
  const [scope, setScope] = useState<GrantScope>({})
  return (
    <div className="flex flex-col gap-4 px-5 py-4">
      <GrantsCard />
      <EffectiveAccessCard scope={scope}>
        <div className="max-w-100 px-4 py-3">
          <ScopeField value={scope} onChange={setScope} />
        </div>
      </EffectiveAccessCard>
      <GroupsCard />
      <RolesCard />
    </div>
  )
}
