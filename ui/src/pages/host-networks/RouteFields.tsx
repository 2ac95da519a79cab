import { Plus, Trash2 } from 'lucide-react'
import { Button } from '../../ui/Button.tsx'
import { Field } from '../../ui/Field.tsx'
import { IconButton } from '../../ui/IconButton.tsx'
import { Input } from '../../ui/Input.tsx'
import { Group } from './ChangePanel.tsx'
import type { RouteDraft } from './host-network-form.ts'

type Props = { routes: readonly RouteDraft[]; error: string | undefined; onChange: (routes: RouteDraft[]) => void }

/** The routes of a host network. */
export function RouteFields({ routes, error, onChange }: Props) {
  const input = (route: RouteDraft, field: 'destination' | 'gateway') => (
    <Input
      mono
      value={route[field]}
      onChange={event =>
        onChange(routes.map(each => (each === route ? { ...route, [field]: event.target.value } : each)))
      }
    />
  )
  const add = () =>
    onChange([...routes, { key: crypto.randomUUID(), destination: '', gateway: routes.at(-1)?.gateway ?? '' }])
  return (
    <Group legend="Routes" error={error}>
      <p className="text-xs text-ink-3">
        For storage in another subnet. Hosts then reach it only through this network.
      </p>
      {routes.map((route, index) => (
        <div key={route.key} className="grid grid-cols-[1fr_1fr_auto] items-end gap-4">
          <Field label="Destination">{input(route, 'destination')}</Field>
          <Field label="Gateway">{input(route, 'gateway')}</Field>
          <IconButton
            label={`Remove route ${index + 1}`}
            icon={<Trash2 />}
            onClick={() => onChange(routes.toSpliced(index, 1))}
          />
        </div>
      ))}
      <Button size="sm" className="mt-1 self-start" icon={<Plus />} onClick={add}>
        Add route
      </Button>
    </Group>
  )
}
