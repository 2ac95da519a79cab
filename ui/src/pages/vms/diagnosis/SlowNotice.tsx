import { useState } from 'react'
import type { Vm } from '../../../../../mgmt/api-types.ts'
import { CAUSES } from '../../../../../mgmt/src/monitoring/insights/pressure.rules.ts'
import { Notice } from '../../../ui/Notice.tsx'
import { LimitDisk } from '../hardware/LimitDisk.tsx'
import { RemedyButton } from './RemedyButton.tsx'
import { useDiagnosis } from './useDiagnosis.ts'

/** Why a VM is slow, with the remedies. An open dialog stays when the VM recovers in the meantime. */
export function SlowNotice({ vm }: { vm: Vm }) {
  const diagnosis = useDiagnosis(vm)
  const [diskId, setDiskId] = useState<string>()
  const index = vm.config.disks.findIndex(({ id }) => id === diskId)
  const disk = vm.config.disks[index]
  return (
    <>
      {diagnosis?.status === 'slow' && (
        <Notice tone="warn" title={diagnosis.sentence}>
          {diagnosis.otherCauses.length > 0 && (
            <p>Also: {diagnosis.otherCauses.map(cause => CAUSES[cause]).join(', ')}.</p>
          )}
          <div className="mt-2 flex flex-wrap gap-2 empty:hidden">
            {diagnosis.remedies.map(remedy => (
              <RemedyButton key={remedy.action} vm={vm} remedy={remedy} onEditLimits={setDiskId} />
            ))}
          </div>
        </Notice>
      )}
      {disk && (
        <LimitDisk vm={vm} disk={disk} name={`disk ${disk.name ?? index + 1}`} onClose={() => setDiskId(undefined)} />
      )}
    </>
  )
}
