import { parseEndpoint } from '../../core/lib/endpoint.ts'

const NUT_PORT = 3493

/** Parses a UPS as NUT writes it: `name@server`, with or without a port. */
export function parseUpsAddress(text: string): { name: string; host: string; port: number } | { problem: string } {
  const [, name, server = ''] = /^([\w.-]{1,64})@(.+)$/.exec(text.trim()) ?? []
  if (name === undefined) return { problem: 'enter the name of the UPS and its server, such as ups@192.0.2.10' }
  const endpoint = parseEndpoint(server)
  return 'problem' in endpoint ? endpoint : { name, host: endpoint.host, port: endpoint.port ?? NUT_PORT }
}
