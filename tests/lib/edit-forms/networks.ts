import { DESCRIPTION, describes, type EditForm, NAME } from './row.ts'

/** With the ids given, the colleague can change the very entry that is being edited. */
const entry = <Fields extends object>(fields: Fields) => ({ id: crypto.randomUUID(), ...fields })
const FLOATING_IP = entry({ address: '192.0.2.50', vmId: 'mail' })
const FORWARD = entry({ port: 2222, vmId: 'mail', targetPort: 22 })
const ROUTE = entry({ destination: '10.91.0.0/24', nextHop: '192.0.2.2' })
const BALANCER = entry({ name: 'shop', address: '192.0.2.60', port: 80, tags: ['shop'] })
const PEER = entry({ name: 'laptop', publicKey: Buffer.alloc(32, 1).toString('base64') })
const RULE = entry({ direction: 'inbound', protocol: 'tcp', ports: '7000' })

export const NETWORK_FORMS: Record<string, EditForm> = {
  'a network': {
    source: 'networks/NetworkPanel',
    open: ['/networks/dmz', 'Edit'],
    mine: ['Description', 'mine', { config: { description: 'mine', vlan: 220 } }],
    theirs: ['PATCH', '/networks/dmz', { config: { type: 'bridged', vlan: 220 } }],
  },
  'a floating IP': {
    source: 'routers/FloatingIps',
    needs: [['PATCH', '/routers/edge', { floatingIps: [FLOATING_IP] }]],
    open: ['/routers/edge', 'Edit 192.0.2.50'],
    mine: ['Address', '192.0.2.51', { floatingIps: [{ address: '192.0.2.51', vmId: null }] }],
    theirs: ['PATCH', '/routers/edge', { floatingIps: [{ ...FLOATING_IP, vmId: null }] }],
  },
  'a port forward': {
    source: 'routers/PortForwards',
    needs: [['PATCH', '/routers/edge', { portForwards: [FORWARD] }]],
    open: ['/routers/edge', /^Edit .*2222/],
    mine: ['Target port', '23', { portForwards: [{ targetPort: 23, port: 2223 }] }],
    theirs: ['PATCH', '/routers/edge', { portForwards: [{ ...FORWARD, port: 2223 }] }],
  },
  'a static route': {
    source: 'routers/StaticRoutes',
    needs: [['PATCH', '/routers/edge', { routes: [ROUTE] }]],
    open: ['/routers/edge', 'Edit 10.91.0.0/24'],
    mine: ['Next hop', '192.0.2.3', { routes: [{ nextHop: '192.0.2.3', destination: '10.92.0.0/24' }] }],
    theirs: ['PATCH', '/routers/edge', { routes: [{ ...ROUTE, destination: '10.92.0.0/24' }] }],
  },
  'a load balancer': {
    source: 'routers/LoadBalancers',
    needs: [['PATCH', '/routers/edge', { loadBalancers: [BALANCER] }]],
    open: ['/routers/edge', 'Edit shop'],
    mine: ['Name', 'mine', { loadBalancers: [{ name: 'mine', sessionAffinity: true }] }],
    theirs: ['PATCH', '/routers/edge', { loadBalancers: [{ ...BALANCER, sessionAffinity: true }] }],
  },
  'a peer of a VPN': {
    source: 'routers/vpn/PeerDialog',
    needs: [['PATCH', '/vpns/office', { peers: [PEER] }]],
    open: ['/routers/edge', 'Edit laptop'],
    mine: ['Name', 'mine', { peers: [{ name: 'mine', subnets: ['10.93.0.0/24'] }] }],
    theirs: ['PATCH', '/vpns/office', { peers: [{ ...PEER, subnets: ['10.93.0.0/24'] }] }],
  },
  'a VPN': {
    source: 'routers/vpn/VpnDialog',
    open: ['/routers/edge', 'Edit VPN'],
    mine: NAME,
    theirs: ['PATCH', '/vpns/office', { port: 51000 }],
  },
  'a router': {
    source: 'routers/RouterDialog',
    open: ['/routers/edge', 'Edit'],
    mine: NAME,
    theirs: describes('/routers/edge'),
  },
  'a security group': {
    source: 'security-groups/GroupDialog',
    open: ['/security-groups/shop', 'Edit'],
    mine: DESCRIPTION,
    theirs: ['PATCH', '/security-groups/shop', { mode: 'log' }],
  },
  'a rule of a security group': {
    source: 'security-groups/RuleDialog',
    needs: [['POST', '/security-groups', { name: 'lab', rules: [RULE] }]],
    open: ['/security-groups/lab', /^Edit .*7000/],
    mine: ['Description', 'mine', { rules: [{ description: 'mine', ports: '7001' }] }],
    theirs: ['PATCH', '/security-groups/lab', { rules: [{ ...RULE, ports: '7001' }] }],
  },
  'a mandatory group': {
    source: 'security-groups/MandatoryGroupDialog',
    needs: [['POST', '/security-groups', { name: 'baseline', mandatory: { projectIds: ['acme'] } }]],
    open: ['/security-groups/baseline', 'Edit'],
    mine: NAME,
    theirs: describes('/security-groups/baseline'),
  },
}
