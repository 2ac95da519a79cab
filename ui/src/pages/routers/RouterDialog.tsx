import { useQuery } from '@tanstack/react-query'
import type { Network, Router } from '../../../../mgmt/api-types.ts'
import { ETHERNET_MTU, gatewayMtu } from '../../../../mgmt/src/network/overlay/mtu.rules.ts'
import { balancersBehind, strandedEntries } from '../../../../mgmt/src/network/routers/moving.rules.ts'
import type { Tagged } from '../../api/client.ts'
import { queries } from '../../api/queries.ts'
import { routerQueries } from '../../api/router-queries.ts'
import { FormDialog } from '../../components/FormDialog.tsx'
import { TextLink, useNavigateTo } from '../../components/Link.tsx'
import { useForm } from '../../forms/useForm.ts'
import { Checkbox } from '../../ui/Checkbox.tsx'
import { Field } from '../../ui/Field.tsx'
import { Input } from '../../ui/Input.tsx'
import { Select } from '../../ui/Select.tsx'
import { paths } from '../../util/paths.ts'
import { byName } from '../../util/sort.ts'
import { segmentOf } from '../networks/network-view.ts'
import { routerApi } from './router-api.ts'
import { UplinkAddresses } from './UplinkAddresses.tsx'

const NONE = 'none'

const draftOf = (router: Router | undefined) => ({
  name: router?.name ?? '',
  description: router?.config.description ?? '',
  networkIds: router?.config.networkIds ?? [],
  uplink: router?.config.uplink ?? { networkId: NONE, address: '', gateway: '' },
  hostId: router?.config.preferredHostId ?? NONE,
  /** By the id of an entry. */
  newAddresses: {} as Record<string, string>,
})
type Draft = ReturnType<typeof draftOf>

function strandedBy({ uplink, networkIds }: Draft, { config }: Router, networks: readonly Network[]) {
  const subnets = networks.flatMap(each =>
    networkIds.includes(each.id) && each.config.type === 'overlay' ? each.config.subnet : [],
  )
  return networks.length === 0 ? [] : strandedEntries(config, uplink.networkId === NONE ? null : uplink, subnets)
}

/** The lists of a router with the new addresses, which have to change together with its subnets. */
function movedEntries(draft: Draft, router: Router, networks: readonly Network[]) {
  const moved = new Map(strandedBy(draft, router, networks).map(({ id }) => [id, draft.newAddresses[id] ?? '']))
  const { floatingIps, routes } = router.config
  const readdress = <T extends { id: string; address: string }>(each: T) => ({
    ...each,
    address: moved.get(each.id) ?? each.address,
  })
  return (
    moved.size > 0 && {
      floatingIps: floatingIps.map(readdress),
      loadBalancers: balancersBehind(bodyOf(draft).uplink, router.config).map(readdress),
      routes: routes.map(each => ({ ...each, nextHop: moved.get(each.id) ?? each.nextHop })),
    }
  )
}

function bodyOf({ name, uplink, hostId, newAddresses: _, ...rest }: Draft) {
  const hasUplink = uplink.networkId !== NONE
  return {
    name: name.trim(),
    ...rest,
    uplink: hasUplink ? uplink : null,
    preferredHostId: hasUplink && hostId !== NONE ? hostId : null,
  }
}

/** Creates a router, or changes its networks and its uplink. */
export function RouterDialog({ existing, onClose }: { existing?: Tagged<Router>; onClose: () => void }) {
  const networks = useQuery(queries.allNetworks()).data?.toSorted(byName) ?? []
  const hosts = (useQuery(queries.hosts()).data ?? []).filter(({ state }) => state.role !== 'witness').sort(byName)
  const others = (useQuery(routerQueries.all()).data ?? []).filter(({ id }) => id !== existing?.id)
  const go = useNavigateTo()
  const form = useForm({
    resource: existing,
    read: routerApi.read,
    toDraft: draftOf,
    create: draft => routerApi.create(bodyOf(draft)),
    save: (draft, { current, ifMatch }) =>
      routerApi.update(current, { ...bodyOf(draft), ...movedEntries(draft, current, networks) }, ifMatch),
    done: router => `${router.name} ${existing ? 'saved' : 'created'}`,
    refresh: [['routers']],
    onSuccess: router => (existing ? onClose() : go(paths.router(router.id))),
  })
  const { name, networkIds, uplink, newAddresses } = form.draft

  const taken = others.flatMap(({ config }) => config.networkIds)
  const overlays = networks.filter(({ id, config }) => config.type === 'overlay' && !taken.includes(id))
  const uplinks = networks
    .filter(({ config }) => config.type === 'bridged' && config.trunk === undefined)
    .map(network => ({ value: network.id, label: `${network.name} (${segmentOf(network)})` }))
  const hasUplink = uplink.networkId !== NONE
  const mtu = gatewayMtu(
    overlays.flatMap(({ id, config }) => (config.type === 'overlay' && networkIds.includes(id) ? { config } : [])),
  )
  const mtuHint =
    mtu < ETHERNET_MTU
      ? `It drops inbound UDP packets over ${mtu} bytes, the MTU of the networks. For IKE, RADIUS or SIP, use networks with an MTU of ${ETHERNET_MTU}.`
      : undefined
  const { errors } = form
  return (
    <FormDialog
      title={existing ? `Edit ${existing.name}` : 'Create router'}
      action={existing ? 'Save' : 'Create'}
      reason={name.trim() === '' ? 'Enter a name' : networkIds.length === 0 ? 'Choose a network' : null}
      submit={form}
      onClose={onClose}
    >
      <Field label="Name" required error={errors.name}>
        <Input {...form.text('name')} />
      </Field>
      <Field label="Description" error={errors.description}>
        <Input {...form.text('description')} />
      </Field>
      <fieldset className="flex flex-col gap-2">
        <legend className="mb-1.5 font-medium">Overlay networks</legend>
        {overlays.map(({ id, ...network }) => (
          <Checkbox
            key={id}
            label={`${network.name} (${segmentOf(network)})`}
            checked={networkIds.includes(id)}
            onChange={isOn =>
              form.change({ networkIds: isOn ? [...networkIds, id] : networkIds.filter(each => each !== id) })
            }
          />
        ))}
        {overlays.length > 0 ? (
          <p className="text-xs text-ink-3">Their VMs can reach each other, as far as their security groups allow.</p>
        ) : (
          <p className="text-ink-2">
            There is none without a router. Create one under <TextLink href={paths.networks()}>Networks</TextLink>.
          </p>
        )}
      </fieldset>
      <Field
        label="Uplink network"
        hint={hasUplink ? mtuHint : 'Without one, VMs connect out through their hosts, and nothing can connect in.'}
        error={errors.uplink ?? errors['uplink.networkId']}
      >
        <Select
          options={[{ value: NONE, label: 'None' }, ...uplinks]}
          value={uplink.networkId}
          onChange={networkId => form.change({ uplink: { ...uplink, networkId } })}
        />
      </Field>
      {hasUplink && <UplinkAddresses uplink={uplink} errors={errors} onChange={uplink => form.change({ uplink })} />}
      {(existing ? strandedBy(form.draft, existing, networks) : []).map(({ id, path, what }) => (
        <Field
          key={id}
          required
          label={`New address of ${what}`}
          hint="Its current one would be outside the subnets of the router."
          name={path}
        >
          <Input
            mono
            value={newAddresses[id] ?? ''}
            onChange={({ target }) => form.change({ newAddresses: { ...newAddresses, [id]: target.value } })}
          />
        </Field>
      ))}
      {hasUplink && hosts.length > 1 && (
        <Field label="Preferred host" hint="Carries the uplink whenever it can." error={errors.preferredHostId}>
          <Select
            options={[
              { value: NONE, label: 'Automatic' },
              ...hosts.map(host => ({ value: host.id, label: host.name })),
            ]}
            {...form.field('hostId')}
          />
        </Field>
      )}
    </FormDialog>
  )
}
