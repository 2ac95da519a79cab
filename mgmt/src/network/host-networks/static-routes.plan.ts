import { isHostPort } from './devices.rules.ts'
import type { HostNetworkRoute } from './host-network.schema.ts'
import type { PortLayout } from './layout.plan.ts'

type Route = HostNetworkRoute & { readonly device: string }

const textOf = ({ destination, gateway, device }: Route) => `${destination} via ${gateway} dev ${device}`

/** The commands of ip(8) that give host networks their routes. `current` are those of the main table. Pure. */
export function planStaticRoutes(ports: readonly PortLayout[], current: readonly Route[]): string[] {
  const wanted = ports.flatMap(({ name, routes }) => routes.map(route => textOf({ ...route, device: name })))
  const own = current.filter(({ device }) => isHostPort(device)).map(textOf)
  return [
    ...own.filter(route => !wanted.includes(route)).map(route => `route delete ${route}`),
    ...wanted.filter(route => !own.includes(route)).map(route => `route add ${route}`),
  ]
}
