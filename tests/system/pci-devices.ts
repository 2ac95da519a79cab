/** An NVMe controller with up to two virtual functions, in a port of its own. */
export const SRIOV_CONTROLLER = [
  'pcie-root-port,id=shared,chassis=22',
  'nvme-subsys,id=functions',
  'nvme,bus=shared,subsys=functions,serial=SHARED,sriov_max_vfs=2,sriov_vq_flexible=4,sriov_vi_flexible=2',
].flatMap(device => ['-device', device])
