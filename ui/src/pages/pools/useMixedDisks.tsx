import { useQueries } from '@tanstack/react-query'
import { useState } from 'react'
import type { CephCluster } from '../../../../mgmt/api-types.ts'
import { areMixed, MIXED } from '../../../../mgmt/src/storage/types/ceph/mixing.rules.ts'
import { queries } from '../../api/queries.ts'
import { Checkbox } from '../../ui/Checkbox.tsx'
import type { DisksOfHost } from './CephDisks.tsx'

/** Asks before the chosen disks give a Ceph pool with the `current` ones both hard disks and SSDs. */
export function useMixedDisks(chosen: readonly DisksOfHost[], current: CephCluster['disks'] = []) {
  const [isAccepted, setAccepted] = useState(false)
  const added = useQueries({ queries: chosen.map(({ hostId }) => queries.disks(hostId)) }).flatMap(
    ({ data = [] }, index) => data.filter(({ id }) => chosen[index]?.disks.includes(id)),
  )
  const isAsked = added.length > 0 && areMixed([...current, ...added])
  return {
    body: isAsked && isAccepted ? { allowMixedDisks: true } : {},
    field: isAsked && (
      <Checkbox label="Mix hard disks and SSDs" hint={MIXED} checked={isAccepted} onChange={setAccepted} />
    ),
    reason: isAsked && !isAccepted ? 'Select disks of one type, or confirm the mix' : undefined,
  }
}
