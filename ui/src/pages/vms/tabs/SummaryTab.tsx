import type { Vm } from '../../../../../mgmt/api-types.ts'
import { useActions } from '../../../actions/useActions.ts'
import { useMayEverywhere } from '../../../api/can.ts'
import type { Tagged } from '../../../api/client.ts'
import { Notice } from '../../../ui/Notice.tsx'
import { AllowStarts } from '../../recovery/AllowStarts.tsx'
import { SiteFailoverNotice } from '../../recovery/SiteFailoverNotice.tsx'
import { BlockedAddressNotice } from '../../security-groups/BlockedAddressNotice.tsx'
import { BottlenecksCard } from '../diagnosis/BottlenecksCard.tsx'
import { SlowNotice } from '../diagnosis/SlowNotice.tsx'
import { PendingChanges } from '../hardware/PendingChanges.tsx'
import { WindowsSetupNotice } from '../windows/WindowsSetupNotice.tsx'
import { CertificatesNotice } from './CertificatesNotice.tsx'
import { CustomisationNotice } from './CustomisationNotice.tsx'
import { LostHostNotice } from './LostHostNotice.tsx'
import { RelationsCard } from './RelationsCard.tsx'
import { Screenshot } from './Screenshot.tsx'
import { VmCharts } from './VmCharts.tsx'
import { VmPaths } from './VmPaths.tsx'
import { VmProperties } from './VmProperties.tsx'

/** The VM at a glance: its problems, properties, screen and load. */
export function SummaryTab({ vm, onConsole }: { vm: Tagged<Vm>; onConsole: () => void }) {
  const seesHosts = useMayEverywhere('hosts:read')
  const isLost = useActions().inventory.isLost(vm.state.hostId)
  return (
    <div className="flex flex-col gap-4 p-5">
      {isLost && <LostHostNotice vm={vm} />}
      {!isLost && vm.state.problem && (
        <Notice
          tone="warn"
          title="This virtual machine needs attention"
          actions={vm.state.startLock && <AllowStarts vm={vm} />}
        >
          {vm.state.problem}
        </Notice>
      )}
      <SiteFailoverNotice vm={vm} />
      <CustomisationNotice vm={vm} />
      <WindowsSetupNotice vm={vm} />
      <CertificatesNotice vm={vm} />
      <BlockedAddressNotice vm={vm} />
      <PendingChanges vm={vm} />
      <SlowNotice vm={vm} />
      <div className="@container">
        <div className="grid items-start gap-4 @[42rem]:grid-cols-[minmax(0,1fr)_18rem] @[60rem]:grid-cols-[minmax(0,1fr)_22rem]">
          <VmProperties vm={vm} />
          <div className="@max-[42rem]:order-first">
            <Screenshot vm={vm} onOpen={onConsole} />
          </div>
        </div>
      </div>
      {vm.state.power !== 'unknown' && vm.state.phase === 'ready' && <RelationsCard vm={vm} />}
      {seesHosts && <VmPaths vm={vm} isLost={isLost} />}
      <BottlenecksCard vm={vm} />
      {vm.state.power !== 'unknown' && !vm.config.template && <VmCharts vm={vm} />}
    </div>
  )
}
