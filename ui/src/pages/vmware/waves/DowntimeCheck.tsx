import { useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import type { WaveVmCheck } from '../../../../../mgmt/api-types.ts'
import { api } from '../../../api/client.ts'
import { FormError } from '../../../components/FormError.tsx'
import { Button } from '../../../ui/Button.tsx'
import { Field } from '../../../ui/Field.tsx'
import { Select } from '../../../ui/Select.tsx'
import { Spinner } from '../../../ui/Spinner.tsx'
import { StateBadge } from '../../../ui/StateBadge.tsx'
import { AT_CUTOVER } from './wave-labels.ts'

const STARTS = [
  { value: 'as-before', label: 'As it was in VMware' },
  { value: 'all', label: 'Start all' },
  { value: 'none', label: 'Leave all off' },
] as const

/** Which VMs run afterwards: the field, and its part of the request. */
export function useStartChoice() {
  const [choice, setChoice] = useState<(typeof STARTS)[number]['value']>('as-before')
  return {
    body: { start: choice !== 'none', keepPowerState: choice !== 'all' },
    field: (
      <Field label="Power state">
        <Select options={STARTS} value={choice} onChange={setChoice} />
      </Field>
    ),
  }
}

function CheckedVm({ vm, showsMethod }: { vm: WaveVmCheck; showsMethod: boolean }) {
  const { name, method, downtime, willStart, obstacles, warnings } = vm
  return (
    <li className="break-words">
      <span className="flex items-center justify-between gap-2">
        <span className="min-w-0 font-medium">{name}</span>
        {obstacles.length > 0 ? (
          <StateBadge tone="bad" label="Refused" />
        ) : (
          <StateBadge tone={willStart ? 'ok' : 'neutral'} label={willStart ? 'Will start' : 'Will be off'} />
        )}
      </span>
      {method && showsMethod && <p className="text-xs text-ink-2">{AT_CUTOVER[method]}</p>}
      {method && <p className="text-xs text-ink-2">Downtime: {downtime}</p>}
      {obstacles.map(text => (
        <p key={text} className="text-xs text-bad">
          {text}
        </p>
      ))}
      {warnings.map(text => (
        <p key={text} className="text-xs text-warn">
          {text}
        </p>
      ))}
    </li>
  )
}

/** The check that the request will begin with. It asks VMware, so it is only repeated for other options or on request. */
export function useDowntimeCheck(id: string, verb: 'check-cutover' | 'check-return', body: { vms: string[] }) {
  const { data, error, isFetching, refetch } = useQuery({
    queryKey: ['wave-check', id, verb, body],
    queryFn: ({ signal }) => api('POST', `/import-waves/{id}/actions/${verb}`, { params: { id }, body, signal }),
    staleTime: Infinity,
    gcTime: 0,
    retry: false,
  })
  const refused = data?.vms.filter(({ obstacles }) => obstacles.length > 0) ?? []
  return {
    whyRefused(skipsRefused: boolean): string | undefined {
      if (isFetching) return 'The VMs are being checked'
      return refused[0] && (!skipsRefused || refused.length === data?.vms.length)
        ? `${refused[0].name} would be refused`
        : undefined
    },
    again: (error || refused.length > 0) && <Button onClick={() => void refetch()}>Check again</Button>,
    view: isFetching ? (
      <p role="status" className="flex items-center gap-2 text-ink-2">
        <Spinner /> Checking the VMs here and in VMware
      </p>
    ) : (
      <>
        <FormError error={error} />
        <ol aria-label="Result of the check" className="flex list-decimal flex-col gap-2 pl-6">
          {data?.vms.map(vm => (
            <CheckedVm key={vm.ref} vm={vm} showsMethod={verb === 'check-cutover'} />
          ))}
        </ol>
      </>
    ),
  }
}
