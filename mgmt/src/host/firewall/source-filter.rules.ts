/**
 * A table that lets only `sources` reach some TCP ports, as input for `nft -f -`; without sources, its removal. The kernel
 * replaces the table atomically. Refused packets are rejected, also on open connections, so that clients notice at once.
 * All values were validated.
 */
export function renderSourceFilter(table: string, ports: readonly number[], sources: readonly string[]): string {
  // Deleting a missing table is an error, so it is created first.
  const none = [`table inet ${table} { }`, `delete table inet ${table}`]
  if (sources.length === 0) return [...none, ''].join('\n')
  return [
    ...none,
    `table inet ${table} {`,
    '  chain input {',
    '    type filter hook input priority filter - 10; policy accept;',
    '    iifname "lo" accept',
    `    tcp dport != { ${ports.join(', ')} } accept`,
    '    meta l4proto != tcp accept',
    // One rule per network, because overlapping networks are an error in a set.
    ...sources.map(source => `    ${source.includes(':') ? 'ip6' : 'ip'} saddr ${source} accept`),
    '    meta l4proto tcp reject with tcp reset',
    '  }',
    '}',
    '',
  ].join('\n')
}
