"""What release cc020838 stored: results, certificates, and three hosts that were killed during a migration."""
from agents import HOSTS, Cluster, dwcp, get, localize
from release_case import ReleaseCase, main_in_own_network, pick


class Stored(ReleaseCase):
    release = "cc020838"

    def test_results(self):
        self.check_results("rack")

    def test_certificate_authority_and_configuration(self):
        dwcp("pki", "issue", "host-d", "--folder", "pki", "--days", "1")
        localize("agent.yaml")
        dwcp("agent", "--config", "agent.yaml", "--check")

    def test_cluster(self):
        cluster = self.enterContext(Cluster())
        endpoint = cluster.read_reply()["hosts"][0]["endpoint"]
        cluster.order("kill", *HOSTS)
        for host in HOSTS:
            cluster.replace(host, "state", f"state/{host}")
            cluster.replace(host, "pki", f"pki/{host}")
        for host in self.each_host_alone(cluster):
            registry = pick(get(host, "/v1/registry"), "guests protected protocol lost")
            self.assertEqual(registry, self.stored["hosts"][host]["registry"])
        cluster.order("start", *HOSTS)
        cluster.wait_for_all()
        for host in HOSTS:
            guests = get(host, "/v1/guests?here")["guests"]
            self.assert_kept({
                "registry": get(host, "/v1/registry"),
                "rules": [[rule["id"], rule["rule"]] for rule in get(host, "/v1/rules")["rules"]],
                "guests": sorted(list(pick(guest, "name uuid state protected").values()) for guest in guests),
                "takes_guests": get(host, f"/v1/hosts/{host}")["takes_guests"],
            }, self.stored["hosts"][host], host)
        self.check_next_migration()
        self.check_roles_and_audit_log(cluster, endpoint)


if __name__ == "__main__":
    main_in_own_network()
