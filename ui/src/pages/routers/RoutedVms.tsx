import { useQuery } from '@tanstack/react-query'
import type { Router } from '../../../../mgmt/api-types.ts'
import { useProjects } from '../../api/access-queries.ts'
import { queries } from '../../api/queries.ts'
import { withProjectNames } from '../../api/shown-names.ts'
import { TextLink } from '../../components/Link.tsx'
import { Combobox } from '../../ui/Combobox.tsx'
import { paths } from '../../util/paths.ts'
import { byName } from '../../util/sort.ts'

/** The VMs with a network adapter in one of the router's networks. */
export const useRoutedVms = ({ config: { networkIds } }: Router) =>
  (useQuery(queries.allVms()).data ?? [])
    .filter(({ config }) => config.nics.some(({ networkId }) => networkIds.includes(networkId)))
    .sort(byName)

type Props = { router: Router; value: string | null; onChange: (vmId: string | null) => void }

export function VmChoice({ router, ...choice }: Props) {
  const items = withProjectNames(useRoutedVms(router), useProjects()).map(({ id, name }) => ({
    value: id,
    label: name,
  }))
  return (
    <Combobox items={items} {...choice} placeholder="Choose a VM" emptyText="No such VM in the router's networks." />
  )
}

export function VmLink({ vmId }: { vmId: string | null }) {
  const vms = useQuery(queries.allVms()).data
  const vm = vms?.find(({ id }) => id === vmId)
  const namesakes = withProjectNames(vms?.filter(({ name }) => name === vm?.name) ?? [], useProjects())
  if (vm) return <TextLink href={paths.vm(vm.id)}>{namesakes.find(({ id }) => id === vmId)?.name}</TextLink>
  return <span className="text-ink-2">{vmId === null ? 'Not assigned' : vms && 'Deleted VM'}</span>
}
