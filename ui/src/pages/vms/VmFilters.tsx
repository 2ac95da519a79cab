import { useQuery } from '@tanstack/react-query'
import { LayoutGrid, List, X } from 'lucide-react'
import { useMemo } from 'react'
import type { Vm } from '../../../../mgmt/api-types.ts'
import { queries } from '../../api/queries.ts'
import { useNavigateTo } from '../../components/Link.tsx'
import { useSearchList, useSearchParam } from '../../components/page.ts'
import { Button } from '../../ui/Button.tsx'
import { IconButton } from '../../ui/IconButton.tsx'
import { Select } from '../../ui/Select.tsx'
import { paths } from '../../util/paths.ts'
import { folderChoices } from './folders/FolderDialogs.tsx'
import { NO_FOLDER } from './folders/folder-tree.ts'
import { useFolders } from './folders/useFolders.ts'
import { PROTECTIONS } from './protections.tsx'
import { TagFilter } from './TagFilter.tsx'
import { filterChoices, GUEST_FILTERS, isNarrowed, TEMPLATE, type VmFilter } from './vm-filter.ts'
import { POWER_LABELS } from './vm-state.ts'

const POWERS = Object.entries({ ...POWER_LABELS, [TEMPLATE]: 'Template' }).map(([value, label]) => ({ value, label }))

const HEALTHS = [...GUEST_FILTERS].map(([value, { label }]) => ({ value, label }))

const PROTECTED = ['With', 'Without'].flatMap(word =>
  Object.entries(PROTECTIONS).map(([kind, { label }]) => ({
    value: word === 'With' ? kind : `no-${kind}`,
    label: `${word} ${label.toLowerCase()}`,
  })),
)

/** The filter of the list, in the URL. */
export function useVmFilter() {
  const [power, setPower] = useSearchParam('power', '')
  const [host, setHost] = useSearchParam('host', '')
  const [pool, setPool] = useSearchParam('pool', '')
  const [network] = useSearchParam('network', '')
  const [protection, setProtection] = useSearchParam('protection', '')
  const [tags, setTags] = useSearchList('tag')
  const [wanted, setFolder] = useSearchParam('folder', '')
  const folders = useQuery(queries.folders()).data
  const isGone = folders !== undefined && wanted !== NO_FOLDER && !folders.some(({ id }) => id === wanted)
  const filter: VmFilter = { power, host, pool, network, protection, tags, folder: isGone ? '' : wanted }
  return { filter, isNarrowed: isNarrowed(filter), setPower, setHost, setPool, setProtection, setTags, setFolder }
}

/** Shows all VMs of the current folder again. */
export function ClearFilters({ folder }: { folder: string }) {
  const go = useNavigateTo()
  return (
    <Button variant="ghost" icon={<X />} onClick={() => go(folder ? paths.vmsIn(folder) : paths.vms())}>
      Clear
    </Button>
  )
}

type Props = {
  vms: readonly Vm[]
  with: ReturnType<typeof useVmFilter>
  canClear: boolean
  screens: { isShown: boolean; toggle: () => void }
}

/** The filters above the list of VMs. */
export function VmFilters({ vms, with: { filter, ...set }, canClear, screens }: Props) {
  const choices = useMemo(() => filterChoices(vms), [vms])
  const folders = useFolders()
  const pools = (useQuery(queries.pools()).data ?? []).filter(({ state }) => state.content.includes('volumes'))
  const any = (label: string) => ({ value: '', label })
  return (
    <div className="flex flex-wrap items-center gap-2 max-sm:grid max-sm:w-full max-sm:grid-cols-2">
      {folders.length > 0 && (
        <Select
          aria-label="Folder"
          className="w-32 max-sm:w-full lg:hidden"
          value={filter.folder}
          onChange={set.setFolder}
          options={folderChoices(folders, 'Any folder')}
        />
      )}
      <Select
        aria-label="Status"
        className="w-32 max-sm:w-full"
        value={filter.power}
        onChange={set.setPower}
        options={[any('Any status'), ...POWERS, ...HEALTHS]}
      />
      {choices.hosts.length > 1 && (
        <Select
          aria-label="Host"
          className="w-32 max-sm:w-full"
          value={filter.host}
          onChange={set.setHost}
          options={[any('Any host'), ...choices.hosts.map(each => ({ value: each.id, label: each.name }))]}
        />
      )}
      {(pools.length > 1 || filter.pool) && (
        <Select
          aria-label="Pool"
          className="w-32 max-sm:hidden"
          value={filter.pool}
          onChange={set.setPool}
          options={[any('Any pool'), ...pools.map(({ id, name }) => ({ value: id, label: name }))]}
        />
      )}
      <Select
        aria-label="Protection"
        className="w-34 max-sm:hidden"
        value={filter.protection ?? ''}
        onChange={set.setProtection}
        options={[any('Any protection'), ...PROTECTED]}
      />
      <TagFilter tags={choices.tags} chosen={filter.tags} onChange={set.setTags} />
      {canClear && <ClearFilters folder={filter.folder} />}
      <IconButton
        label={screens.isShown ? 'Show as list' : 'Show screens'}
        icon={screens.isShown ? <List /> : <LayoutGrid />}
        className="max-sm:hidden"
        onClick={screens.toggle}
      />
    </div>
  )
}
