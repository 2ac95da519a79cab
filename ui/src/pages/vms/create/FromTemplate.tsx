import { useQuery } from '@tanstack/react-query'
import { ChevronDown, LayoutTemplate } from 'lucide-react'
import { reasonAgainst } from '../../../actions/action.ts'
import { useActions } from '../../../actions/useActions.ts'
import { VM, VM_ACTIONS } from '../../../actions/vm-actions.ts'
import { queries } from '../../../api/queries.ts'
import { useNavigateTo } from '../../../components/Link.tsx'
import { Button } from '../../../ui/Button.tsx'
import { Menu, MenuItem } from '../../../ui/Menu.tsx'
import { paths } from '../../../util/paths.ts'
import { byName } from '../../../util/sort.ts'
import { formatMiB, plural } from '../../../util/units.ts'

/** Creates VMs from a template instead of the form; nothing while there is no template. */
export function FromTemplate() {
  const { inventory, perform } = useActions()
  const go = useNavigateTo()
  const templates = useQuery(queries.vms()).data?.filter(({ config }) => config.template) ?? []
  if (templates.length === 0) return null
  const trigger = (
    <Button icon={<LayoutTemplate />}>
      From template
      <ChevronDown aria-hidden />
    </Button>
  )
  return (
    <Menu trigger={trigger}>
      {templates.toSorted(byName).map(template => (
        <MenuItem
          key={template.id}
          trailing={`${plural(template.config.cpus, 'CPU')}, ${formatMiB(template.config.memoryMiB)}`}
          disabledReason={reasonAgainst(VM.deploy, template, inventory)}
          onSelect={() => perform(VM_ACTIONS, VM.deploy, [template], { onDone: () => go(paths.vms()) })}
        >
          {template.name}
        </MenuItem>
      ))}
    </Menu>
  )
}
