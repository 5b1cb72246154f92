package io.distributedlock.recipes.guide;

import java.nio.charset.StandardCharsets;
import java.util.List;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.imps.DefaultACLProvider;
import org.apache.curator.retry.RetryOneTime;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.data.ACL;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.context.annotation.Bean;

/** The client in docs/operations/zookeeper.md. Not a {@code @Configuration}, so that no component scan finds it. */
public class SecuredZooKeeper {

    @Bean(initMethod = "start")
    CuratorFramework curator(@Value("${shop.zookeeper}") String servers, @Value("${shop.login}") String login) {
        return CuratorFrameworkFactory.builder()
                .connectString(servers)
                .retryPolicy(new RetryOneTime(100))
                .ensembleTracker(false) // or it switches to the servers' internal addresses
                .authorization("digest", login.getBytes(StandardCharsets.UTF_8)) // user:password
                .aclProvider(new DefaultACLProvider() {
                    @Override
                    public List<ACL> getDefaultAcl() {
                        return ZooDefs.Ids.CREATOR_ALL_ACL;
                    }

                    @Override
                    public List<ACL> getAclForPath(String path) {
                        return getDefaultAcl();
                    }
                })
                .build();
    }
}
