import { useQuery } from '@tanstack/react-query'
import { queries } from '../../api/queries.ts'
import { Checkbox } from '../../ui/Checkbox.tsx'

/** Whether a host has encrypted storage for pool keys; undefined while that is unknown. */
export function useKeepsKeys(hostId: string | undefined): boolean | undefined {
  const { data } = useQuery({ ...queries.security(hostId ?? ''), enabled: hostId !== undefined })
  return data?.volumes.some(({ name, encrypted }) => name === 'state' && encrypted)
}

type Props = { keepsKeys: boolean | undefined; checked: boolean; onChange: (checked: boolean) => void }

export function AutomaticUnlock({ keepsKeys, checked, onChange }: Props) {
  if (keepsKeys === undefined) return null
  if (!keepsKeys)
    return (
      <p className="text-sm text-ink-2">
        After each reboot, the pool is locked until you enter its passphrase. Only a host whose system disk is encrypted
        can unlock it automatically.
      </p>
    )
  return (
    <Checkbox
      label="Unlock automatically"
      hint="The host keeps a second key on its encrypted system disk. Otherwise you enter the passphrase after each reboot."
      checked={checked}
      onChange={onChange}
    />
  )
}
