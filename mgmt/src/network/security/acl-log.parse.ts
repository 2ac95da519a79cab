/** The lines that ovn-controller logs for access control lists (ACLs). Pure. */

export interface LoggedPacket {
  readonly acl: string
  readonly isAllowed: boolean
  readonly protocol: string
  readonly source: string
  readonly destination: string
  readonly port: number | null
  readonly sourceMac: string
  readonly destinationMac: string
}

const LINE = /\|acl_log[^|]*\|INFO\|name="([^"]+)", verdict=(\w+), [^:]*: (\w+),(.*)$/

export function parseAclLog(line: string): LoggedPacket | undefined {
  const [, acl, verdict, protocol = '', rest = ''] = LINE.exec(line) ?? []
  if (acl === undefined) return undefined
  const fields = new Map(rest.split(',').map(field => [field.split('=')[0], field.split('=')[1]]))
  const port = fields.get('tp_dst')
  return {
    acl,
    isAllowed: verdict === 'allow',
    protocol: fields.has('nw_proto') ? `ip ${fields.get('nw_proto')}` : protocol.replace(/6$/, ''),
    source: fields.get('nw_src') ?? fields.get('ipv6_src') ?? '',
    destination: fields.get('nw_dst') ?? fields.get('ipv6_dst') ?? '',
    port: port === undefined ? null : Number(port),
    sourceMac: fields.get('dl_src') ?? '',
    destinationMac: fields.get('dl_dst') ?? '',
  }
}
