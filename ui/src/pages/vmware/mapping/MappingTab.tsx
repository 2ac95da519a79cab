import { useQuery, useQueryClient } from '@tanstack/react-query'
import { useCallback, useState } from 'react'
import type { VmwareMapping, VmwareMappingChoices, VmwareMappingItem } from '../../../../../mgmt/api-types.ts'
import { useDenied } from '../../../api/can.ts'
import { api } from '../../../api/client.ts'
import { useComputeHosts } from '../../../api/useComputeHosts.ts'
import { FormError } from '../../../components/FormError.tsx'
import { QueryState } from '../../../components/QueryState.tsx'
import { TaskProgress } from '../../../components/TaskProgress.tsx'
import { useAction } from '../../../components/useAction.ts'
import { useUnsaved } from '../../../stores/unsaved.ts'
import { Button } from '../../../ui/Button.tsx'
import { Checkbox } from '../../../ui/Checkbox.tsx'
import { MultiPicker } from '../../../ui/MultiPicker.tsx'
import { Reading } from '../Reading.tsx'
import { sourceKey, vmwareQueries } from '../vmware-queries.ts'
import { Datastores } from './Datastores.tsx'
import { controlOf, type Draft, requestOf } from './draft.ts'
import { MappingCard } from './MappingCard.tsx'
import { PortGroups } from './PortGroups.tsx'

const OPTIONAL = [
  { list: 'rules', option: 'keepRules', title: 'DRS rules', label: 'Import DRS rules' },
  { list: 'resourcePools', option: 'keepResourcePools', title: 'Resource pools', label: 'Import resource pools' },
  { list: 'folders', option: 'keepFolders', title: 'Folders', label: 'Import folders' },
  { list: 'tags', option: 'keepTags', title: 'Tags', label: 'Import tags' },
] as const

function RuleHosts({ rule, draft }: { rule: VmwareMappingItem; draft: Draft }) {
  const { value, onChange } = controlOf(draft, 'ruleHosts', rule)
  return (
    <MultiPicker
      label={`Hosts for ${rule.name}`}
      nouns={['a host', 'hosts']}
      items={useComputeHosts()?.map(({ id, name }) => ({ value: id, label: name }))}
      value={value === '' || value === 'none' ? [] : value.split(',')}
      onChange={ids => onChange(ids.join() || 'none')}
    />
  )
}

function MappingForm({ sourceId, mapping }: { sourceId: string; mapping: VmwareMapping }) {
  const [choices, setChoices] = useState<VmwareMappingChoices>({})
  const draft: Draft = { mapping, choices, change: changed => setChoices({ ...choices, ...changed }) }
  const denied = useDenied('settings:write')
  const client = useQueryClient()
  const apply = useAction({
    title: 'Apply the mapping',
    run: (choices: VmwareMappingChoices) =>
      api('POST', '/vmware-sources/{id}/mapping/actions/apply', {
        params: { id: sourceId },
        body: requestOf({ ...draft, choices }),
      }),
    quiet: true,
  })
  useUnsaved(Object.keys(choices).length > 0 && (choices !== apply.variables || apply.isError))
  const showApplied = useCallback(() => {
    void client.invalidateQueries({ queryKey: [...sourceKey(sourceId), 'mapping'] }).then(() => setChoices({}))
  }, [client, sourceId])

  return (
    <div className="flex flex-col gap-4 px-5 pb-5">
      <div className="sticky top-0 z-10 flex flex-col gap-2 border-b bg-panel py-3">
        <div className="flex items-center gap-4">
          <p className="flex-1 text-ink-2">
            All waves follow this mapping. Applying it creates what is missing here, and changes nothing in VMware.
          </p>
          <Button
            variant="primary"
            busy={apply.isPending}
            disabledReason={denied}
            onClick={() => apply.mutate(choices)}
          >
            Apply mapping
          </Button>
        </div>
        <FormError error={apply.error} />
        {apply.data && <TaskProgress taskId={apply.data.taskId} label="Applying the mapping" onDone={showApplied} />}
      </div>
      <PortGroups draft={draft} />
      <Datastores sourceId={sourceId} draft={draft} />
      {OPTIONAL.filter(({ list }) => mapping[list].length > 0).map(({ list, option, title, label }) => {
        const isKept = choices[option] ?? mapping[option]
        return (
          <MappingCard<VmwareMappingItem & { needsHosts?: boolean }>
            key={list}
            title={title}
            items={isKept ? mapping[list] : []}
            chosen={choices.ruleHosts}
            control={item => item.needsHosts && <RuleHosts rule={item} draft={draft} />}
            actions={<Checkbox label={label} checked={isKept} onChange={keep => draft.change({ [option]: keep })} />}
          />
        )
      })}
      <p className="text-ink-3">Permissions, alarms, storage policies and custom attributes are not imported.</p>
    </div>
  )
}

export function MappingTab({ sourceId }: { sourceId: string }) {
  const query = useQuery(vmwareQueries.mapping(sourceId))
  return (
    <QueryState query={query} what="the mapping" loading={<Reading what="the inventory" />}>
      {mapping => <MappingForm sourceId={sourceId} mapping={mapping} />}
    </QueryState>
  )
}
