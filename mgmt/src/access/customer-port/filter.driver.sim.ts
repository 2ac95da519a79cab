import type { PortFilter } from './filter.driver.ts'

/** Like the simulated management firewall, it allows everything. */
export const simPortFilter: PortFilter = { apply: async () => {} }
