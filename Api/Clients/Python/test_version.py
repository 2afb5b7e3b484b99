"""Run with: python3 -m unittest"""
import threading

from test_node import PATIENCE, NodeTests, job_of, wait_for


class VersionTests(NodeTests):
    def versions_of(self, action):
        requests = [request for request in self.node.requests if request.action == action]
        return {request.headers.get("Time-Machine-Worker-Version") for request in requests}

    def test_pulls_and_extends_carry_the_version(self):
        finish = threading.Event()

        self.work(lambda *_: finish.wait(PATIENCE), job_of("a"), version="2.4.1")
        wait_for(lambda: self.node.bodies("extend"))
        finish.set()

        self.assertEqual([self.versions_of("pull"), self.versions_of("extend")], [{"2.4.1"}, {"2.4.1"}])

    def test_a_version_that_fits_no_header_is_refused(self):
        for version in ["", "1\n", "β", "1" * 129]:
            with self.subTest(version), self.assertRaisesRegex(ValueError, "version"):
                self.client.work("r", lambda *_: None, version=version)
