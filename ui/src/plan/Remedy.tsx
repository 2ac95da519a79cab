import { useMutation, useQuery, useQueryClient } from '@tanstack/react-query'
import { ChevronDown } from 'lucide-react'
import { type ReactNode, useState } from 'react'
import type { Obstacle } from '../../../mgmt/api-types.ts'
import { useDenied } from '../api/can.ts'
import { queries } from '../api/queries.ts'
import { FormError } from '../components/FormError.tsx'
import { ButtonLink } from '../components/Link.tsx'
import { type ConfirmRequest, confirm } from '../stores/confirm.ts'
import { Button } from '../ui/Button.tsx'
import { Menu, MenuItem } from '../ui/Menu.tsx'
import { pathOf, paths } from '../util/paths.ts'
import { byName } from '../util/sort.ts'
import { formatBytes, plural } from '../util/units.ts'
import { ItemProgress, useTasks } from './ItemProgress.tsx'
import { connectTo, deleteSnapshots, ejectIso, type Fix, fixAll, moveDisksTo, resume } from './remedies.ts'

export const REMEDY_KEY = ['remedy']

type Props = { obstacles: readonly [Obstacle, ...Obstacle[]]; recheck: () => Promise<unknown> }

type Choice = {
  label: string
  hint?: string
  fix: Fix
  /** Asked first, when the remedy interrupts or deletes something. */
  question?: ConfirmRequest | undefined
}

const causesOf = (obstacles: readonly Obstacle[]) => [
  ...new Map(obstacles.flatMap(({ resources }) => resources.map(each => [each.id, each] as const))).values(),
]

const Row = ({ children }: { children: ReactNode }) => <div className="mt-2 flex flex-wrap gap-2">{children}</div>

/** A button for a single choice, a menu called `label` for several. */
function Apply({ obstacles, recheck, choices, label }: Props & { choices: readonly Choice[]; label?: string }) {
  const client = useQueryClient()
  const denied = useDenied('vms:write')
  const [taskIds, setTaskIds] = useState<string[]>([])
  const tasks = useTasks(taskIds)
  const apply = useMutation({
    mutationKey: REMEDY_KEY,
    mutationFn: (fix: Fix) => fixAll(obstacles, fix, id => setTaskIds(known => [...known, id])),
    // It counts as pending until the plan shows its effect.
    onSettled: async () => {
      for (const kind of ['vms', 'volumes', 'tasks']) void client.invalidateQueries({ queryKey: [kind] })
      await recheck()
      setTaskIds([])
    },
  })
  const choose = async ({ fix, question }: Choice) => {
    if (question === undefined || (await confirm(question))) apply.mutate(fix)
  }
  const only = choices.length === 1 ? choices[0] : undefined
  const button = { size: 'sm', busy: apply.isPending, disabledReason: denied } as const
  return (
    <>
      <Row>
        {only || denied || apply.isPending ? (
          <Button {...button} onClick={() => only && void choose(only)}>
            {only?.label ?? label}
          </Button>
        ) : (
          <Menu
            align="start"
            trigger={
              <Button {...button}>
                {label}
                <ChevronDown />
              </Button>
            }
          >
            {choices.map(choice => (
              <MenuItem key={choice.label} trailing={choice.hint} onSelect={() => void choose(choice)}>
                {choice.label}
              </MenuItem>
            ))}
          </Menu>
        )}
      </Row>
      {[...tasks.values()].map(task => (
        <ItemProgress key={task.id} item={{ name: task.title }} task={task} />
      ))}
      <div className="mt-2 empty:hidden">
        <FormError error={apply.error} />
      </div>
    </>
  )
}

function Links({ links }: { links: readonly { href: string | undefined; label: string }[] }) {
  return (
    <Row>
      {links.slice(0, 4).map(
        ({ href, label }) =>
          href && (
            <ButtonLink key={href} size="sm" href={href}>
              {label}
            </ButtonLink>
          ),
      )}
    </Row>
  )
}

function MoveDisks(props: Props) {
  const pools = useQuery(queries.pools()).data
  if (pools === undefined) return null
  const ids = new Set(causesOf(props.obstacles).map(({ id }) => id))
  const move = `Move ${ids.size === 1 ? 'disk' : 'disks'} to`
  const choices = pools
    .filter(({ config, state }) => config.shared && !config.maintenance && state.status === 'online')
    .sort(byName)
    .map(({ id, name, state }) => ({
      label: `${move} ${name}`,
      hint: `${formatBytes(state.availableBytes)} free`,
      fix: moveDisksTo(id),
    }))
  if (choices.length === 0) return <Links links={[{ href: paths.pools(), label: 'Create a shared pool' }]} />
  return <Apply {...props} choices={choices} label={`${move} a shared pool`} />
}

function ChangeNetwork(props: Props) {
  const networks = useQuery(queries.allNetworks()).data
  if (networks === undefined) return null
  const choices = networks
    .filter(({ config }) => config.type !== 'nat')
    .sort(byName)
    .map(({ id, name }) => ({
      label: `Connect to ${name}…`,
      fix: connectTo(id),
      question: {
        title: `Connect ${plural(props.obstacles.length, 'VM')} to ${name}?`,
        message: 'Open connections are interrupted, and the guest needs an address in the new network.',
        action: 'Connect',
        danger: false,
      },
    }))
  if (choices.length === 0) return <Links links={[{ href: paths.networks(), label: 'Create a bridged network' }]} />
  return <Apply {...props} choices={choices} label="Connect to another network" />
}

function DeleteSnapshots(props: Props) {
  const names = causesOf(props.obstacles).map(({ name }) => name)
  const listed = `${names.slice(0, 8).join(', ')}${names.length > 8 ? ` and ${names.length - 8} more` : ''}`
  const question = {
    title: `Delete ${plural(names.length, 'snapshot')}?`,
    message: `You can no longer revert to ${listed}. The current data is kept.`,
    action: 'Delete',
  }
  const label = names.length === 1 ? 'Delete snapshot…' : `Delete ${names.length} snapshots…`
  return <Apply {...props} choices={[{ label, question, fix: deleteSnapshots }]} />
}

function EditHardware({ obstacles }: Props) {
  const vms = useQuery({ ...queries.allVms(), enabled: obstacles.length > 1 }).data
  const links = obstacles.map(({ vmId = '' }) => {
    const name = obstacles.length > 1 ? vms?.find(({ id }) => id === vmId)?.name : undefined
    return { href: paths.vm(vmId, 'hardware'), label: name ? `Edit hardware of ${name}` : 'Edit hardware' }
  })
  return <Links links={links} />
}

/** The button that removes obstacles with the same reason. */
export function Remedy(props: Props) {
  const causes = causesOf(props.obstacles)
  switch (props.obstacles[0].remedy) {
    case 'eject-iso':
      return <Apply {...props} choices={[{ label: causes.length === 1 ? 'Eject ISO' : 'Eject ISOs', fix: ejectIso }]} />
    case 'resume':
      return <Apply {...props} choices={[{ label: 'Resume', fix: resume }]} />
    case 'move-disks':
      return <MoveDisks {...props} />
    case 'change-network':
      return <ChangeNetwork {...props} />
    case 'delete-snapshots':
      return <DeleteSnapshots {...props} />
    case 'edit-hardware':
      return <EditHardware {...props} />
    case 'inspect':
      return <Links links={causes.map(cause => ({ href: pathOf(cause), label: `Open ${cause.name}` }))} />
    default:
      return null
  }
}
