/** The types of networks, for the configs of the service and of its clients alike. Pure. */

type Typed = { readonly type: string }

/** Whether OVN and the tunnels carry it between all hosts. */
export const isTunnelled = <C extends Typed>(config: C): config is Extract<C, { type: 'overlay' | 'layer2' }> =>
  config.type === 'overlay' || config.type === 'layer2'

/** Whether its subnet is known. In the others, addresses are up to the guests. */
export const hasSubnet = <C extends Typed>(config: C): config is Extract<C, { type: 'nat' | 'overlay' }> =>
  config.type === 'nat' || config.type === 'overlay'

type OfType<N extends { config: Typed }, T> = Omit<N, 'config'> & { config: Extract<N['config'], { type: T }> }

export const ofType = <N extends { config: Typed }, T extends N['config']['type']>(networks: readonly N[], type: T) =>
  networks.filter((network): network is N & OfType<N, T> => network.config.type === type)
