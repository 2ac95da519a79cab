import { renderSourceFilter } from '../../host/firewall/source-filter.rules.ts'
import { run } from '../../system/network/nft.ts'
import type { PortFilter } from './filter.driver.ts'

const TABLE = 'limiquantix_customers'

export const nftPortFilter: PortFilter = {
  apply: ({ enabled, port, sources }) => run(renderSourceFilter(TABLE, [port], enabled ? sources : [])),
}
