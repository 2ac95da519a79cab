import { useState } from 'react'
import type { Cluster } from '../../../../mgmt/api-types.ts'
import { useDenied } from '../../api/can.ts'
import { TextLink } from '../../components/Link.tsx'
import { Button } from '../../ui/Button.tsx'
import { Notice } from '../../ui/Notice.tsx'
import { paths } from '../../util/paths.ts'
import { AddHostDialog } from './AddHostDialog.tsx'
import { needsWitness } from './cluster-labels.ts'

/** Recommends a witness to a cluster of two hosts. */
export function WitnessNotice({ cluster }: { cluster: Cluster }) {
  const denied = useDenied('settings:write')
  const [isAdding, setAdding] = useState(false)
  return (
    <>
      {needsWitness(cluster) && cluster.readOnlyReason === null && (
        <Notice
          tone="info"
          title="A cluster of two hosts needs a witness"
          actions={
            <Button size="sm" disabledReason={denied} onClick={() => setAdding(true)}>
              Add witness
            </Button>
          }
        >
          With a third vote, either host can fail. A <TextLink href={paths.help('witness')}>witness</TextLink> is a
          small computer, or a VM outside this cluster, that votes and runs no VMs.
        </Notice>
      )}
      {isAdding && <AddHostDialog initialRole="witness" onClose={() => setAdding(false)} />}
    </>
  )
}
