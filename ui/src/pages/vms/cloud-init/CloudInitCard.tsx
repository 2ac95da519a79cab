import { useQuery } from '@tanstack/react-query'
import { Pencil, RotateCw } from 'lucide-react'
import { useState } from 'react'
import type { CloudInit, Vm } from '../../../../../mgmt/api-types.ts'
import { RAW_FORMAT_NAMES } from '../../../../../mgmt/src/model/guest/raw-user-data.rules.ts'
import { PENDING_EDIT } from '../../../../../mgmt/src/vms/cloud-init/adapters.rules.ts'
import { useDenied } from '../../../api/can.ts'
import { api, type Tagged } from '../../../api/client.ts'
import { queries } from '../../../api/queries.ts'
import { Ago } from '../../../components/Ago.tsx'
import { useAction } from '../../../components/useAction.ts'
import { confirm } from '../../../stores/confirm.ts'
import { Button } from '../../../ui/Button.tsx'
import { Card } from '../../../ui/Card.tsx'
import { Notice } from '../../../ui/Notice.tsx'
import { PropertiesTable } from '../../../ui/PropertiesTable.tsx'
import { plural } from '../../../util/units.ts'
import { EditCloudInit } from './EditCloudInit.tsx'
import { networkText } from './network-draft.ts'

/** The settings that reach the guest. */
function settingsOf(cloudInit: CloudInit) {
  const { userDataFormat: format, sshKeys } = cloudInit
  const network = [
    { label: 'Host name', value: cloudInit.hostName },
    { label: 'Network', value: networkText(cloudInit) },
  ]
  if (format)
    return [{ label: 'User data', value: RAW_FORMAT_NAMES[format] }, ...(format === 'ignition' ? [] : network)]
  return [
    { label: 'User', value: cloudInit.user },
    { label: 'Password', value: cloudInit.hasPassword ? 'Set' : 'None' },
    { label: 'SSH keys', value: sshKeys.length === 0 ? 'None' : plural(sshKeys.length, 'key') },
    ...network,
    { label: 'Packages', value: cloudInit.packages.join(', ') },
    { label: 'Custom cloud-config', value: cloudInit.hasUserData ? 'Yes' : 'None' },
  ]
}

/** The cloud-init settings of the guest, and changing them. */
export function CloudInitCard({ vm }: { vm: Tagged<Vm> }) {
  const [editing, setEditing] = useState(false)
  const denied = useDenied('vms:write')
  const own = useQuery({ ...queries.userData(vm.id), enabled: editing })
  const { cloudInit } = vm.config
  const isPending = vm.state.pending.some(({ name }) => name === PENDING_EDIT.name)
  const repeat = useAction({
    title: `Repeat the first boot of ${vm.name}`,
    run: () => api('POST', '/vms/{id}/guest/actions/repeat-first-boot', { params: { id: vm.id } }),
    done: 'All settings are applied again at the next start',
    refresh: [['vms']],
  })
  const askToRepeat = async () => {
    const message =
      'At its next start, the guest sets the password, writes the files and runs the commands of these settings again.'
    if (await confirm({ title: `Repeat the first boot of ${vm.name}?`, message, action: 'Repeat' })) repeat.mutate()
  }
  return (
    <Card
      title="Cloud-init"
      actions={
        <>
          {cloudInit && (
            <Button icon={<RotateCw />} disabledReason={denied} onClick={askToRepeat}>
              Repeat first boot…
            </Button>
          )}
          <Button
            icon={<Pencil />}
            disabledReason={denied}
            busy={editing && own.isPending}
            onClick={() => setEditing(true)}
          >
            {cloudInit ? 'Change' : 'Set up'}
          </Button>
        </>
      }
    >
      {isPending && (
        <Notice tone="info" title="Changed since the VM started">
          The guest has not applied all of it. Reboot the VM here; a reboot from inside the guest is not enough.
        </Notice>
      )}
      {cloudInit === undefined ? (
        <p className="text-ink-3">Not in use. Cloud images use it to set up the user, network and packages.</p>
      ) : (
        <PropertiesTable
          columns={2}
          items={[...settingsOf(cloudInit), { label: 'Changed', value: <Ago at={cloudInit.changedAt} /> }]}
        />
      )}
      {editing && own.data !== undefined && (
        <EditCloudInit vm={vm} userData={own.data} onClose={() => setEditing(false)} />
      )}
    </Card>
  )
}
