/** A security group at its limits: 100 rules of 100 IPv6 addresses, which is the largest record that a customer can write. */
export const LARGEST_RULES = Array.from({ length: 100 }, (_, rule) => ({
  direction: 'inbound',
  protocol: 'tcp',
  peer: {
    type: 'addresses',
    cidrs: Array.from({ length: 100 }, (_, index) => `2001:db8:aaaa:bbbb:cccc:dddd:${1000 + rule}:${1000 + index}`),
  },
}))
