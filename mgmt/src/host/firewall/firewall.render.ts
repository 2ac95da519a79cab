import type { FirewallConfig } from './firewall.schema.ts'
import { renderSourceFilter } from './source-filter.rules.ts'

/** Name of the table that only contains these rules. */
export const TABLE = 'limiquantix_management'

/** UI and API, and screens of VMs for native clients. */
const PORTS = [80, 443, 5900]

/** The management firewall as input for `nft -f -`. */
export const renderFirewall = ({ sources }: FirewallConfig): string => renderSourceFilter(TABLE, PORTS, sources)
