import { useQuery } from '@tanstack/react-query'
import type { BackupDrive, UsbDisk } from '../../../../../mgmt/api-types.ts'
import { api } from '../../../api/client.ts'
import { read } from '../../../api/query.ts'
import { FormError } from '../../../components/FormError.tsx'
import { useAction } from '../../../components/useAction.ts'
import { confirm } from '../../../stores/confirm.ts'
import { Badge } from '../../../ui/Badge.tsx'
import { Button } from '../../../ui/Button.tsx'
import { Field } from '../../../ui/Field.tsx'
import { Input } from '../../../ui/Input.tsx'
import { formatBytes } from '../../../util/units.ts'
import { finished } from './finished.ts'

/** The user plugs a drive in while looking at the list. */
const LOOK_MS = 3000

type Props = {
  hostId: string
  value: BackupDrive | null
  onChange: (drive: BackupDrive) => void
  suggestedName: string
}

/** Chooses one of the USB drives that are connected to a host, and formats it if necessary. */
export function DrivePicker({ hostId: id, value, onChange, suggestedName }: Props) {
  const disks = useQuery({
    ...read(['usb-drives', id], '/hosts/{id}/usb-drives', { params: { id } }),
    refetchInterval: LOOK_MS,
  })
  const choose = (drive: string) => onChange({ id: drive, name: value?.name ?? suggestedName })
  const format = useAction<string, string>({
    title: 'Format the drive',
    quiet: true,
    async run(disk) {
      const request = { params: { id, disk }, body: { confirm: disk } }
      const accepted = await api('POST', '/hosts/{id}/usb-drives/{disk}/actions/format', request)
      await finished(accepted.taskId)
      return accepted.resourceId ?? ''
    },
    refresh: [['usb-drives']],
    onSuccess: choose,
  })
  const askToFormat = async ({ id: disk, model, contents }: UsbDisk) => {
    const message = `Everything on this drive will be lost${contents ? `: ${contents}` : ''}. This cannot be undone.`
    if (await confirm({ title: `Format ${model || disk}?`, message, action: 'Format', typeName: disk }))
      format.mutate(disk)
  }

  const rowOf = (disk: UsbDisk) => {
    const { drive, problem } = disk
    const isChosen = drive !== null && drive === value?.id
    return (
      <li key={disk.id} className="flex flex-wrap items-center gap-2 border-b px-3 py-2 last:border-b-0">
        <span className="flex min-w-0 flex-1 flex-col wrap-anywhere">
          <span className="font-medium">{`${disk.model} (${formatBytes(disk.sizeBytes)})`}</span>
          <span className="text-xs text-ink-3">{disk.id}</span>
          <span className="text-xs text-ink-2">
            {problem ?? (drive ? 'Formatted for backups' : (disk.contents ?? 'Blank'))}
          </span>
        </span>
        {isChosen && <Badge>Selected</Badge>}
        {problem === null && !isChosen && (
          <>
            {drive !== null && <Button onClick={() => choose(drive)}>Select</Button>}
            <Button busy={format.isPending && format.variables === disk.id} onClick={() => void askToFormat(disk)}>
              Format…
            </Button>
          </>
        )}
      </li>
    )
  }
  return (
    <>
      <ul aria-label="Connected USB drives" className="rounded-md border">
        {disks.data?.items.map(rowOf)}
        {!disks.data?.items.length && (
          <li className="px-3 py-4 text-center text-ink-3">
            {disks.isPending ? 'Looking for USB drives…' : 'Plug a USB drive into the host.'}
          </li>
        )}
      </ul>
      <FormError error={format.error ?? disks.error} />
      {value && (
        <Field label="Drive name" hint="Write it on the drive.">
          <Input
            value={value.name}
            maxLength={80}
            onChange={event => onChange({ ...value, name: event.target.value })}
          />
        </Field>
      )}
    </>
  )
}
