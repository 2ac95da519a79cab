/** The ports of forwards and load balancers, shared by the service and the UI. Pure. */

export interface PortRange {
  readonly port: number
  /** Absent for a single port. */
  readonly lastPort?: number | undefined
}

export const lastPortOf = ({ port, lastPort = port }: PortRange): number => lastPort

export const isRange = (range: PortRange): boolean => lastPortOf(range) > range.port

export const sharePorts = (a: PortRange, b: PortRange): boolean => a.port <= lastPortOf(b) && b.port <= lastPortOf(a)

export const rangeText = (range: PortRange): string =>
  isRange(range) ? `${range.port}-${range.lastPort}` : `${range.port}`
